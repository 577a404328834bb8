apiVersion: v2
name: kiwi
description: A Redis-compatible, strongly consistent database
type: application
version: 1.2.0
appVersion: 1.2.0
