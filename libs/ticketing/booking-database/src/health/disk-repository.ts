import { repositoryOf } from '../connection/repository-of.ts';
import { isDiskFull } from './is-disk-full.ts';

export class DiskRepository extends repositoryOf({ isDiskFull }) {}
