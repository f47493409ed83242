// Stops `pnpm install`, which would look for this repository's own packages in the registry. The field `packageManager` of
// package.json would stop `yarn start` too.
exports.hooks = {
  readPackage() {
    throw new Error('To install Seatlog, use npm: `npm start` and `npm test` install what they need.');
  },
};
