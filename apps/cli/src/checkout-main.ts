/** Runs the command line of a checkout from its bundle if that is up to date, which saves a second, or else from main.ts. */
import { pathToFileURL } from 'node:url';
import { programFile } from '@seatlog/local-stack/programs';

await import(pathToFileURL(programFile('seatlog')).href);
