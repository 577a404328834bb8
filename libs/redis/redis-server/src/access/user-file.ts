/** The ACL file of this node. Implemented where the server is assembled. */
export interface UserFile {
  /** @throws Error whose `message` explains the problem */
  read(): string;
  /** Makes the new text durable, or leaves the file unchanged. */
  write(text: string): void;
}

/** Null if the node has written no record yet. */
export function readRecord(record: UserFile | null): string | null {
  try {
    return record?.read().trim() ?? null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
