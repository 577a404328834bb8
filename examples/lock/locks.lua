#!lua name=locks
-- Locks with fencing tokens. docs/using/locks.md explains how to use them.
--
-- A lock has three keys, which must share a hash tag if there are shards:
--   lock     holds the name of the owner, and has a TTL
--   counter  holds the newest token, and must never be deleted
--   wake-up  is a list on which waiting clients block

-- A wake-up waits this long for a client that is between its attempt and its BLPOP.
local wake_up_ms = 10000

local function fail(message)
  error({ err = message })
end

local function expect(keys, key_count, args, argument_count, usage)
  if #keys ~= key_count or #args < argument_count then fail('ERR usage: FCALL ' .. usage) end
end

local function positive(text, name)
  if not text:match('^[1-9]%d*$') or #text > 16 then
    fail('ERR the ' .. name .. ' must be a positive integer of up to 16 digits')
  end
  return tonumber(text)
end

local function number_at(key)
  local text = redis.call('GET', key)
  return text and positive(text, 'value of ' .. key) or 0
end

-- A restore or the loss of a site sets the counter back, but not the time.
local function next_token(counter)
  local time = redis.call('TIME')
  return math.max(number_at(counter) + 1, time[1] * 1000000 + time[2])
end

-- Replies with the token and 0, or with 0 and the milliseconds for which another owner has the lock.
redis.register_function('lock_acquire', function(keys, args)
  expect(keys, 2, args, 2, 'lock_acquire 2 lock counter owner ttl-ms')
  local lock, counter, owner, ttl = keys[1], keys[2], args[1], args[2]
  positive(ttl, 'TTL')
  -- Anything that can fail comes before the first write, because a script has no rollback.
  local token = next_token(counter)
  if not redis.call('SET', lock, owner, 'NX', 'PX', ttl) then
    return { 0, math.max(1, redis.call('PTTL', lock)) }
  end
  redis.call('SET', counter, string.format('%.0f', token))
  return { token, 0 }
end)

-- Replies with 1, or with 0 if the owner has lost the lock. The token stays the same.
redis.register_function('lock_renew', function(keys, args)
  expect(keys, 1, args, 2, 'lock_renew 1 lock owner ttl-ms')
  local lock, owner, ttl = keys[1], args[1], args[2]
  positive(ttl, 'TTL')
  return redis.call('SET', lock, owner, 'IFEQ', owner, 'PX', ttl) and 1 or 0
end)

-- Replies like lock_renew, and wakes one waiting client.
local function release(keys, args)
  expect(keys, 2, args, 1, 'lock_release 2 lock wake-up owner')
  local lock, wake_up, owner = keys[1], keys[2], args[1]
  local has_wake_up = redis.call('LLEN', wake_up) > 0
  if redis.call('DELEX', lock, 'IFEQ', owner) == 0 then return 0 end
  if not has_wake_up then redis.call('RPUSH', wake_up, '') end
  redis.call('PEXPIRE', wake_up, wake_up_ms)
  return 1
end

-- A full node must still let go of locks.
redis.register_function({ function_name = 'lock_release', callback = release, flags = { 'allow-oom' } })

-- Runs a command on a key, unless a greater token has been used with the same fence. Reads need
-- the fence too. Otherwise a former owner could write between the read and the write of the next.
redis.register_function('fenced', function(keys, args)
  expect(keys, 2, args, 2, 'fenced 2 fence key token command [argument ...]')
  local fence, key, token, command = keys[1], keys[2], args[1], args[2]
  if positive(token, 'token') < number_at(fence) then
    fail('FENCED a later owner of the lock has used this key')
  end
  redis.call('SET', fence, token)
  return redis.call(command, key, unpack(args, 3))
end)
