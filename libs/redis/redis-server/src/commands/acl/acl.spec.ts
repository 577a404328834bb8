import { compareWithRedis } from '../../testing/compared-scripts.ts';

compareWithRedis('Users', {
  'rules of all kinds, and what LIST and GETUSER make of them': `
    1: ACL SETUSER a
    1: ACL SETUSER a on >secret >other #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b
    1: ACL SETUSER a ~k* %R~r* %W~w* %RW~b* %R~w* &news.* &x
    1: ACL SETUSER a +get +CONFIG|get +select|0 +@READ -Strlen (~s* +set) (%R~t &c -@all +@all -get)
    1: ACL GETUSER a
    1: ACL LIST
    1: ACL SETUSER a <other resetkeys resetchannels clearselectors -config
    1: ACL GETUSER a
    1: ACL SETUSER a nopass allkeys allchannels allcommands skip-sanitize-payload
    1: ACL LIST
    1: ACL SETUSER a -@dangerous +flushall -flushall +info +info
    1: ACL GETUSER a
    1: ACL SETUSER a resetpass nocommands +@all -@all +get|x off
    1: ACL GETUSER a
    1: ACL SETUSER a reset ${''} +get
    1: HELLO 3
    1: ACL GETUSER a
    1: ACL GETUSER nobody
    1: ACL USERS
    1: ACL DELUSER a b a
    1: ACL DELUSER default
    1: ACL USERS`,
  'rules that are wrong': `
    1: ACL SETUSER a +nothing
    1: ACL SETUSER a +@nothing
    1: ACL SETUSER a -get|x
    1: ACL SETUSER a +config|nothing
    1: ACL SETUSER a +config|
    1: ACL SETUSER a +config|get|x
    1: ACL SETUSER a +get|x|y
    1: ACL SETUSER a + -
    1: ACL SETUSER a -
    1: ACL SETUSER a nonsense
    1: ACL SETUSER a #abc
    1: ACL SETUSER a !abc
    1: ACL SETUSER a <abc
    1: ACL SETUSER a !2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b
    1: ACL SETUSER a ~* ~a
    1: ACL SETUSER a allchannels &a
    1: ACL SETUSER a %X~a
    1: ACL SETUSER a %RR~a
    1: ACL SETUSER a %Ra
    1: ACL SETUSER a (~a +get
    1: ACL SETUSER a (~a >x)
    1: ACL SETUSER a (~* ~a)
    1: ACL SETUSER a ~a <x +nothing
    1: ACL SETUSER a ~a ~b +nothing <x
    1: ACL GETUSER a
    1: ACL SETUSER
    1: ACL SETUSER a\tb on
    1: MULTI
    1: ACL SETUSER a ~x on
    1: ACL SETUSER a +nothing
    1: ACL SETUSER a <x
    1: ACL DELUSER b
    1: EXEC
    1: ACL GETUSER a
    1: ACL DELUSER a`,
  'logging in': `
    1: ACL SETUSER a on >secret +@all ~* &*
    1: ACL SETUSER b off >secret
    2: AUTH a wrong
    2: AUTH b secret
    2: AUTH nobody secret
    2: AUTH secret
    2: ACL WHOAMI
    2: AUTH a secret
    2: ACL WHOAMI
    2: AUTH a wrong
    2: ACL WHOAMI
    3: HELLO 3 AUTH a wrong
    3: HELLO 3 AUTH a secret
    3: ACL WHOAMI
    3: RESET
    3: ACL WHOAMI
    1: ACL SETUSER a off
    2: GET k
    4: AUTH a secret
    1: ACL SETUSER b on nopass +acl|whoami
    4: AUTH b anything
    4: ACL WHOAMI
    4: GET k
    1: ACL DELUSER a b
    1: PING`,
  'the password of default': `
    1: ACL SETUSER default >one
    2: GET k
    2: HELLO 2
    2: AUTH one
    2: AUTH default one
    2: GET k
    1: ACL SETUSER default <one
    3: AUTH one
    1: ACL SETUSER default nopass
    3: GET k
    1: CONFIG SET requirepass two
    3: GET k
    3: AUTH one
    3: AUTH two
    3: GET k
    4: GET k
    4: AUTH default two
    4: GET k
    4: ACL LIST
    4: ACL GETUSER default
    1: CONFIG SET requirepass ${''}
    5: GET k
    1: ACL SETUSER default off
    6: GET k
    6: AUTH default x
    1: ACL SETUSER default on
    6: GET k`,
  'a user who may do little': `
    1: ACL SETUSER a on nopass ~k* %R~r* %W~w* &c* +@all -@admin -@dangerous -config -incr
    1: MSET k1 v r1 v w1 v z1 v
    2: AUTH a x
    2: GET k1
    2: GET r1
    2: GET w1
    2: GET z1
    2: SET r1 x
    2: SET w1 x
    2: SET w1 x GET
    2: COPY r1 w2
    2: COPY w2 r1
    2: MGET k1 r1
    2: MGET k1 z1 w1
    2: EXISTS w1 r1
    2: EXISTS z1
    2: INCR k1
    2: CONFIG GET port
    2: KEYS *
    2: ACL LIST
    2: ACL WHOAMI
    2: PUBLISH c1 m
    2: PUBLISH d1 m
    2: SPUBLISH d1 m
    2: PING
    2: OBJECT ENCODING z1
    2: OBJECT ENCODING r1
    2: ZUNIONSTORE w9 2 k1 z1
    2: XREAD STREAMS k5 z5 0 0
    2: SORT r1 BY nosort GET #
    2: SORT r1 BY w_*
    2: SORT r1 BY w_* GET #
    2: NOTHING
    2: GET
    2: EVAL return\t1 1 z1
    2: EVAL return\t1 x
    1: ACL SETUSER a %R~*
    2: SORT r0 BY w_* GET #
    1: ACL DELUSER a
    1: PING`,
  transactions: `
    1: ACL SETUSER a on nopass ~k &c +@all
    2: AUTH a x
    2: MULTI
    2: SET k 1
    2: GET z
    2: EXEC
    2: MULTI
    2: SET k 2
    2: INCR k
    2: PUBLISH c m
    2: GET k
    1: ACL SETUSER a -incr resetchannels
    2: EXEC
    2: MULTI
    2: SET k 5
    1: ACL SETUSER a resetkeys
    2: EXEC
    2: MULTI
    1: ACL SETUSER a -exec
    2: EXEC
    2: PING
    1: GET k
    1: ACL DELUSER a
    1: PING`,
  scripts: `
    1: ACL SETUSER a on nopass ~k* &c +eval +eval_ro +evalsha +set +get +ping +sort +multi +exec +function +fcall
    1: SET z 1
    2: AUTH a x
    2: EVAL return\tredis.call('set','k','1') 0
    2: EVAL return\tredis.call('get','k') 1 k
    2: EVAL return\tredis.call('get','z') 0
    2: EVAL return\tredis.pcall('get','z') 0
    2: EVAL return\tredis.call('del','k') 0
    2: EVAL return\tredis.pcall('del','k') 0
    2: EVAL return\tredis.pcall('publish','d','m') 0
    2: EVAL return\tredis.pcall('sort','k1','by','w_*') 0
    2: EVAL return\t{redis.acl_check_cmd('get','k'),redis.acl_check_cmd('get','z'),redis.acl_check_cmd('del','k')} 0
    2: EVAL return\tredis.acl_check_cmd('nothing') 0
    2: EVAL_RO return\tredis.call('get','k') 1 k
    2: EVAL_RO return\tredis.pcall('get','z') 0
    2: EVAL return\t1 1 z
    2: MULTI
    2: EVAL redis.call('set','k','2')\treturn\tredis.pcall('get','z') 0
    2: GET k
    2: EXEC
    1: GET k
    1: EVAL return\tredis.acl_check_cmd('del','k') 0
    1: ACL DELUSER a
    1: PING`,
  'connections whose user changes': `
    1: ACL SETUSER a on nopass ~* &c &p* +@all
    1: ACL SETUSER b on nopass ~* &* +@all
    2: AUTH a x
    2: SUBSCRIBE c
    3: AUTH a x
    3: PSUBSCRIBE p*
    4: AUTH b x
    4: SUBSCRIBE c d
    5: AUTH b x
    6: AUTH a x
    6: SUBSCRIBE d
    6: SUBSCRIBE c
    1: ACL SETUSER a &more
    1: PUBLISH c one
    1: ACL SETUSER a resetchannels &c
    1: PUBLISH c two
    1: PUBLISH p two
    1: ACL SETUSER b -@all
    1: PUBLISH d three
    5: GET k
    1: ACL SETUSER b resetchannels
    1: PUBLISH d four
    1: ACL DELUSER b a
    1: PUBLISH c five
    1: PING`,
  'a user who deletes itself': `
    1: ACL SETUSER a on nopass ~* &* +@all
    2: AUTH a x
    2: ACL SETUSER a -get | GET k
    2: ACL DELUSER a | PING
    1: ACL USERS`,
  'a command that waits when its user loses the permission': `
    1: ACL SETUSER a on nopass ~* &* +@all
    2: AUTH a x
    2~ BLPOP list 0
    1: ACL SETUSER a -blpop
    1: RPUSH list one
    2?
    1: LRANGE list 0 -1
    1: ACL DELUSER a
    1: PING`,
  'other subcommands': `
    1: ACL CAT nothing
    1: ACL CAT a b
    1: ACL WHOAMI x
    1: ACL GENPASS 0
    1: ACL GENPASS 4097
    1: ACL GENPASS x
    1: ACL GENPASS 1 2
    1: ACL LOG x
    1: ACL LOG 1 2
    1: ACL LOG -5
    1: ACL LOG reset
    1: ACL LOAD
    1: ACL SAVE
    1: ACL NOTHING
    1: ACL DRYRUN
    1: ACL DRYRUN nobody get k
    1: ACL DRYRUN default nothing
    1: ACL DRYRUN default get
    1: ACL DRYRUN default get k
    1: CLIENT KILL USER nobody
    1: CONFIG GET aclfile
    1: CONFIG GET acllog-max-len
    1: CONFIG GET acl-pubsub-default
    1: ACL DELUSER`,
});
