/** The lab, for the command line, the demo and the benchmarks. */
export { Drill, type DrillContext, type DrillReport, type DrillSettings } from './broker/drill/drill.ts';
export { drillLevel, drillSettings } from './broker/drill/drill-level.ts';
export { fingerprint } from './run/machine/fingerprint.ts';
export { type Fitness, latestFitness, measureFitness } from './run/machine/fitness.ts';
export { type ExperimentFile, listExperiments, readExperiment, withLine } from './run/plan/experiments.ts';
export { isSettingName, parseMatrix, unknownName } from './run/plan/matrix.ts';
export { splitList } from './run/plan/typed-lists.ts';
export { simulatedText } from './run/plan/simulated-waiting.ts';
export type { Plan } from './run/plan/plan.ts';
export {
  defaultSettings,
  isValueOf,
  type SettingDefinition,
  settingDefinitions,
  type Settings,
} from './run/plan/settings.ts';
export { describeMachine, formatNumber, formatPercent, plural, settingText, simulatedIn } from './report/labels.ts';
export { keptFiles, pageWithFigures } from './report/lab/kept-run.ts';
export { compareRuns, terminalComparison } from './report/lab/compare-runs.ts';
export { renderComparison, reportFormats, terminalReport, writeReports } from './report/render-report.ts';
export { processFaults } from './sale/faults/sale-faults.ts';
export { ticketingLevel } from './sale/ticketing-level.ts';
export type { LabEvent } from './run/run-folder/events.ts';
export { callerPath, findRun, labDirectory, listRuns, RunFolder, STUDY_FILE } from './run/run-folder/run-folder.ts';
export { ExitCode, worstExitCode } from './run/runner/exit-code.ts';
export { maxOpenFiles } from './run/machine/network-limits.ts';
export { lockMachine } from './run/runner/machine-lock.ts';
export { levelOf, mergeShards, planRun, runLab } from './lab.ts';
export { detectableDifference, medianAndRange } from './run/statistics/difference.ts';
export { summarizeRun } from './run/statistics/summarize-run.ts';
export { markdownTable, markdownText } from './report/text.ts';
export { type Curve, type Stage } from './run/generator/arrival-schedule.ts';
export {
  MAX_LOAD_SECONDS,
  MAX_RATE,
} from './run/plan/load-plan.ts';
export { compareStudies, terminalStudyComparison } from './report/load/study-gate.ts';
export { studyJunit, terminalLoadReport } from './report/load/study-formats.ts';
export { type StudyResult, studyResultOf } from './report/load/study-result.ts';
export { optionsOf } from './study/entries.ts';
export { parseThresholds } from './study/plan-load.ts';
export { NO_STUDY, type PlannedStudy, planStudy } from './study/plan-study.ts';
export { listStudies, readStudy, type Study, withPathsIn } from './study/study-file.ts';
export { isSpike } from './sale/buyers/profiles.ts';
export { buyersText } from './report/load/conditions.ts';
export { type LoadResult, loadResultOf } from './report/load/result.ts';
export type { ShopAccess } from './sale/trials/target-trial.ts';
export { junitReport, resultJson } from './report/load/data.ts';
export { priceOfAcksAll } from './run/statistics/acks-theory.ts';
export { faultFamilies, FaultTarget, NamedFaults, namedFaultTraits } from './faults/index.ts';
export { experiments, type Finding, isExperimentName, type Replay } from './broker/scenarios/index.ts';
export type { AcceptedOrder } from './sale/buyers/buyers.ts';
export type { LoadResult as GeneratorResult } from './sale/buyers/generator.ts';
export { startGenerator } from './sale/buyers/start-generator.ts';
export type { TallySecond } from './sale/buyers/tally.ts';
export { createQuietClient } from './faults/quiet-client.ts';
export { STALL_MS, stallDatabase } from './sale/faults/stall-database.ts';
export { explain } from './sale/outcomes/failures.ts';
export { AcksHistory, setSwitches } from './sale/shop/api-switches.ts';
export { placeOpeningOrder } from './sale/shop/opening-order.ts';
export { createVenue } from './sale/venue.ts';
