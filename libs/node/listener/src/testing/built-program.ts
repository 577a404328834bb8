/** A thread runs outside of Jest, so it needs the compiled form of its program. */
export const builtProgram = ({ href }: URL): URL =>
  new URL(href.replace(/src(?=\/io-threads\/)/, 'dist'));
