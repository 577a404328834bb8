// Preloaded into every process and thread of a node, so that it dials the proxies of links.ts.
const { Socket } = require('node:net');

const routes = JSON.parse(process.env.TEST_ROUTES ?? '{}');
const { connect } = Socket.prototype;

Socket.prototype.connect = function (...args) {
  // net.connect() passes its arguments as one array.
  const list = Array.isArray(args[0]) ? args[0] : args;
  const port = routes[list[0]?.port];
  if (port !== undefined) list[0] = { ...list[0], port };
  return connect.apply(this, args);
};
