/** The lab, for the commands `seatlog lab` and `seatlog plan`. */
export { commandLine } from './plan/command-line.ts';
export { LoadWindow } from './broker/load-window.ts';
export { ProduceWorkload } from './broker/produce-workload.ts';
export { calibrate } from './capacity/calibrate.ts';
export { type Calibration, capacityOf, type Role, roles } from './capacity/calibration.ts';
export { readCalibration, writeCalibration } from './capacity/calibration-file.ts';
export { type Check, checkForecasts, labSale, TOLERANCE } from './capacity/check-forecast.ts';
export type { Forecast } from './capacity/forecast.ts';
export { labSales, type MeasureSale, planSale } from './capacity/measure-sale.ts';
export { type CapacityPlan, planCapacity } from './capacity/plan-capacity.ts';
export type { Sale } from './capacity/sale.ts';
export { Drill, type DrillContext, type DrillReport, type DrillSettings } from './drill/drill.ts';
export { drillLevel, drillSettings } from './drill/drill-level.ts';
export { fingerprint } from './machine/fingerprint.ts';
export { type Fitness, latestFitness, measureFitness } from './machine/fitness.ts';
export { type ExperimentFile, listExperiments, readExperiment } from './plan/experiments.ts';
export { parseMatrix, unknownName } from './plan/matrix.ts';
export type { Plan } from './plan/plan.ts';
export {
  defaultSettings,
  type LevelName,
  type SettingDefinition,
  settingDefinitions,
  type Settings,
} from './plan/settings.ts';
export { formatNumber, formatPercent, plural } from './report/labels.ts';
export { compareRuns, terminalComparison } from './report/compare-runs.ts';
export { keptFiles, pageWithFigures } from './report/kept-run.ts';
export { renderComparison, reportFormats, writeReports } from './report/render-report.ts';
export { describeMachine, headline } from './report/sentences.ts';
export { terminalReport } from './report/text-reports.ts';
export { saleFaultNames } from './ticketing/sale-faults.ts';
export { ticketingLevel } from './ticketing/ticketing-level.ts';
export type { Attempt, Run } from './run-folder/attempt.ts';
export type { LabEvent } from './run-folder/events.ts';
export { callerPath, findRun, labDirectory, listRuns, RunFolder } from './run-folder/run-folder.ts';
export { ExitCode } from './runner/conclude.ts';
export { levelOf } from './runner/levels.ts';
export { activeRun, checkMachineIsFree } from './runner/machine-lock.ts';
export { planRun } from './runner/plan-run.ts';
export { runLab } from './runner/run-lab.ts';
export { detectableDifference } from './statistics/difference.ts';
export { summarizeRun } from './statistics/summarize-run.ts';
export { serveLab } from './serve/serve-lab.ts';
export { drillOutput, formerSpikeKeys } from './deprecated.ts';
export { markdownText } from './report/tables.ts';
