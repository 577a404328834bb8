apiVersion: v2
name: kiwi
description: A Redis-compatible, strongly consistent database
type: application
version: 1.4.0
appVersion: 1.4.0
