/** The ACL file of this node. Implemented where the server is assembled. */
export interface UserFile {
  /** @throws Error whose `message` explains the problem */
  read(): string;
  /** Makes the new text durable, or leaves the file unchanged. */
  write(text: string): void;
}
