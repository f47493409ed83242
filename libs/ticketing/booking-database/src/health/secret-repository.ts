import { repositoryOf } from '../connection/repository-of.ts';
import { announceSecrets, findOtherSecrets, takeRetiredSecrets } from './token-secrets.ts';

/** The token secrets that the services use. */
export class SecretRepository extends repositoryOf({ announceSecrets, findOtherSecrets, takeRetiredSecrets }) {}
