import { repositoryOf } from '../connection/repository-of.ts';
import { auditEvent, findReservedEvents } from './audit-event.ts';
import { readSale } from './read-sale.ts';

const reportStatements = { readSale, auditEvent, findReservedEvents };

/** The figures and the checks of a sale that the console shows. */
export class ReportRepository extends repositoryOf(reportStatements) {}
