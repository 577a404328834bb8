import type { EditRequest } from '../browser/edit-data.ts';

/** It checks the permissions first, because a script keeps what it wrote before an error. */
const script = `local edit = cjson.decode(ARGV[1])
local function same(found, seen)
  if type(found) == 'number' then return found == tonumber(seen) end
  if type(found) ~= 'table' then return (found or cjson.null) == seen end
  if found.ok then return found.ok == seen end
  if type(seen) ~= 'table' or #found ~= #seen then return false end
  for i = 1, #found do
    if not same(found[i], seen[i]) then return false end
  end
  return true
end
for _, command in ipairs(edit.commands) do
  if not redis.acl_check_cmd(unpack(command)) then
    return redis.error_reply('NOPERM This user may not run ' .. command[1] .. ' on this key.')
  end
end
for _, check in ipairs(edit.checks) do
  local found = redis.pcall(unpack(check.command))
  if type(found) == 'table' and found.err then return found end
  if not same(found, check.reply) then return false end
end
local replies = {}
for i, command in ipairs(edit.commands) do replies[i] = redis.pcall(unpack(command)) end
return replies`;

/** The whole edit as one command. It replies like EXEC, with null if a check fails. */
export function scriptOf({ key, checks, commands }: EditRequest): readonly string[] {
  return ['EVAL', script, '1', key, JSON.stringify({ checks, commands })];
}
