/** The commands for a running cluster, with what they do, in the order of the help text. */
export const commandSummaries = {
  status: 'Shows a cluster at a glance: roles, lag, memory, disk, backup.',
  members: 'Lists the members of a cluster.',
  doctor: 'Finds problems of a cluster and says how to solve them.',
  add: 'Adds a node to a cluster.',
  remove: 'Removes a member from a cluster.',
  rebalance: 'Spreads the shards over the machines of a cluster.',
  transfer: 'Hands leadership to another member.',
  backup: 'Completes the backup of a cluster.',
  completion: 'Prints a script that completes commands in bash, zsh or fish.',
} as const;

export type CommandName = keyof typeof commandSummaries;

/** The commands that the application runs itself. */
export const serverCommandSummaries = {
  serve: 'Starts a node (default).',
  import: 'Loads the data of a Redis or Valkey.',
  export: 'Writes all data to an RDB file.',
  restore: 'Creates a new cluster from a backup.',
  bench: 'Measures how quickly a cluster answers.',
} as const;

export function isCommand(name: string | undefined): name is CommandName {
  return name !== undefined && Object.hasOwn(commandSummaries, name);
}
