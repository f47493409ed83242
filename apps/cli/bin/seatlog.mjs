#!/usr/bin/env node
// Runs the seatlog command through scripts/bootstrap.mjs, which installs the packages if necessary.
process.argv.splice(2, 0, 'seatlog');
await import('../../../scripts/bootstrap.mjs');
