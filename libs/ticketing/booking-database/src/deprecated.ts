/**
 * Methods that `OrderRepository` has only for forks. Each generated consumer imports that class, and may call them.
 * New code uses the repositories from which they come.
 */
import { cancellationStatements } from './cancellations/cancellation-repository.ts';
import { logLossStatements } from './log-loss/log-loss-repository.ts';
import { reportStatements } from './reports/report-repository.ts';

export const formerOrderStatements = { ...cancellationStatements, ...logLossStatements, ...reportStatements };
