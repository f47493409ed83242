/** The lab, for the command line, the demo and the benchmarks. */
export { commandLine } from './engine/plan/command-line.ts';
export { Drill, type DrillContext, type DrillReport, type DrillSettings } from './levels/drill/drill.ts';
export { drillLevel, drillSettings } from './levels/drill/drill-level.ts';
export { fingerprint } from './engine/machine/fingerprint.ts';
export { type Fitness, latestFitness, measureFitness } from './engine/machine/fitness.ts';
export { type ExperimentFile, listExperiments, readExperiment, withLine } from './engine/plan/experiments.ts';
export { isSettingName, parseMatrix, unknownName } from './engine/plan/matrix.ts';
export { splitList } from './engine/plan/typed-lists.ts';
export { simulatedText } from './engine/plan/simulated-waiting.ts';
export type { Plan } from './engine/plan/plan.ts';
export {
  defaultSettings,
  isValueOf,
  type SettingDefinition,
  settingDefinitions,
  type Settings,
} from './engine/plan/settings.ts';
export { describeMachine, formatNumber, formatPercent, plural, settingText, simulatedIn } from './report/labels.ts';
export { keptFiles, pageWithFigures } from './report/lab/kept-run.ts';
export { compareRuns, terminalComparison } from './report/lab/compare-runs.ts';
export { renderComparison, reportFormats, terminalReport, writeReports } from './report/render-report.ts';
export { processFaults } from './levels/sale/faults/sale-faults.ts';
export { ticketingLevel } from './levels/sale/ticketing-level.ts';
export type { LabEvent } from './engine/run-folder/events.ts';
export { callerPath, findRun, labDirectory, listRuns, RunFolder, STUDY_FILE } from './engine/run-folder/run-folder.ts';
export { ExitCode, worstExitCode } from './engine/runner/exit-code.ts';
export { maxOpenFiles } from './engine/machine/network-limits.ts';
export { lockMachine } from './engine/runner/machine-lock.ts';
export { levelOf, mergeShards, planRun, runLab } from './lab.ts';
export { detectableDifference, medianAndRange } from './engine/statistics/difference.ts';
export { summarizeRun } from './engine/statistics/summarize-run.ts';
export { markdownTable, markdownText } from './report/text.ts';
export { type Curve, type Stage } from './engine/generator/arrival-schedule.ts';
export {
  MAX_LOAD_SECONDS,
  MAX_RATE,
  parseInstant,
} from './engine/plan/load-plan.ts';
export { compareStudies, terminalStudyComparison } from './report/load/study-gate.ts';
export { studyJunit, terminalLoadReport } from './report/load/study-formats.ts';
export { type StudyResult, studyResultOf } from './report/load/study-result.ts';
export { optionsOf } from './study/entries.ts';
export { parseThresholds } from './study/plan-load.ts';
export { NO_STUDY, type PlannedStudy, planStudy } from './study/plan-study.ts';
export { listStudies, readStudy, type Study, withPathsIn } from './study/study-file.ts';
export { isSpike } from './levels/sale/buyers/profiles.ts';
export { buyersText } from './report/load/conditions.ts';
export { type LoadResult, loadResultOf } from './report/load/result.ts';
export type { ShopAccess } from './levels/sale/trials/target-trial.ts';
export { junitReport, resultJson } from './report/load/data.ts';
export { priceOfAcksAll } from './engine/statistics/acks-theory.ts';
export { faultFamilies, FaultTarget, NamedFaults, namedFaultTraits } from './levels/faults/index.ts';
export { experiments, type Finding, isExperimentName, type Replay } from './levels/scenarios/index.ts';
export type { AcceptedOrder } from './levels/sale/buyers/buyers.ts';
export type { LoadResult as GeneratorResult } from './levels/sale/buyers/generator.ts';
export { startGenerator } from './levels/sale/buyers/start-generator.ts';
export type { TallySecond } from './levels/sale/buyers/tally.ts';
export { createQuietClient } from './levels/faults/quiet-client.ts';
export { STALL_MS, stallDatabase } from './levels/sale/faults/stall-database.ts';
export { explain } from './levels/sale/outcomes/failures.ts';
export { AcksHistory, setSwitches } from './levels/sale/shop/api-switches.ts';
export { placeOpeningOrder } from './levels/sale/shop/opening-order.ts';
export { createVenue } from './levels/sale/venue.ts';
