/**
 * Derives the keys of JSON output from its types. Running the commands would take minutes, and would not show the keys
 * that only a failure has.
 */
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import ts from 'typescript';
import { searchSources } from './programs.ts';

/** The file and the name of the type that a command prints, or of the function whose result it prints. */
const OUTPUTS: Readonly<Record<string, readonly [file: string, name: string]>> = {
  'audit --json': ['load-tests/deprecated.ts', 'auditOutput'],
  'bench broker': ['benchmarks/broker.ts', 'BrokerReport'],
  'bench codec': ['benchmarks/deprecated.ts', 'codecOutput'],
  'bench database': ['benchmarks/database.ts', 'DatabaseReport'],
  'bench footprint': ['benchmarks/footprint.ts', 'FootprintReport'],
  'bench log': ['benchmarks/deprecated.ts', 'logOutput'],
  'bench route': ['benchmarks/route.ts', 'RouteReport'],
  'bench sdk': ['benchmarks/sdk.ts', 'SdkReport'],
  'bench generator': ['benchmarks/generator.ts', 'GeneratorReport'],
  'demo --smoke': ['apps/demo/src/deprecated.ts', 'smokeOutput'],
  'seatlog consume --json': ['apps/cli/src/records/record-formats.ts', 'recordDocument'],
  'seatlog events apply --json': ['apps/cli/src/events/run-events.ts', 'EventsApplyOutput'],
  'seatlog events cancel --json': ['apps/cli/src/events/cancel-event.ts', 'EventsCancelOutput'],
  'seatlog events list --json': ['apps/cli/src/events/run-events.ts', 'EventsListOutput'],
  'seatlog events show --json': ['apps/cli/src/events/run-events.ts', 'EventsShowOutput'],
  'seatlog lab drill': ['load-tests/deprecated.ts', 'drillOutput'],
  'seatlog lab replay findings': ['load-tests/levels/scenarios/experiment.ts', 'expectEqual'],
  'seatlog lab replay lost-acks1': ['load-tests/levels/scenarios/scripts/lost-acks1.ts', 'LostAcks1'],
  'seatlog lab replay min-isr': ['load-tests/levels/scenarios/scripts/min-isr.ts', 'MinIsr'],
  'seatlog lab replay parked-fetch': ['load-tests/levels/scenarios/scripts/parked-fetch.ts', 'ParkedFetch'],
  'seatlog lab replay stopped-follower': ['load-tests/levels/scenarios/scripts/stopped-follower.ts', 'StoppedFollower'],
  'seatlog lab replay too-slow': ['load-tests/levels/scenarios/scripts/too-slow.ts', 'TooSlow'],
  'seatlog lab run --dry-run --json': ['load-tests/engine/plan/plan.ts', 'Plan'],
  'seatlog lab run --json': ['load-tests/engine/run-folder/events.ts', 'LabEvent'],
  'seatlog lab spike': ['apps/cli/src/load/run-load.ts', 'spikeOutput'],
  'seatlog load --target': ['apps/cli/src/load/run-load.ts', 'loadOutput'],
  'seatlog load compare': ['load-tests/report/compare-loads.ts', 'LoadComparison'],
};

/** All other commands print their results with `context.result(name, data, …)`. */
const RESULT_CALL = 'context.result';
const MAX_DEPTH = 8;

export function jsonKeys(): string[] {
  const callers = searchSources(`${RESULT_CALL}\\(`);
  const files = [...callers, ...Object.values(OUTPUTS).map(([file]) => file)].map((file) => join(repositoryRoot, file));
  const { config } = ts.readConfigFile(join(repositoryRoot, 'tsconfig.base.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, repositoryRoot);
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  const program = ts.createProgram(files, options, host);
  const checker = program.getTypeChecker();
  const entries: string[] = [];

  function addKeys(path: string, type: ts.Type, depth = 0): void {
    if (depth > MAX_DEPTH) return;
    if (type.isUnion()) return type.types.forEach((part) => addKeys(path, part, depth));
    if (type.isStringLiteral()) return void entries.push(`${path} = ${type.value}`);
    if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return;
    const element = type.getNumberIndexType();
    if (element !== undefined && type.getProperty('length') !== undefined)
      return addKeys(`${path}[]`, element, depth + 1);
    const value = type.getStringIndexType();
    if (value !== undefined) addKeys(`${path}.*`, value, depth + 1);
    for (const property of type.getProperties()) {
      const propertyType = checker.getTypeOfSymbol(property);
      if (propertyType.getCallSignatures().length > 0) continue;
      entries.push(`${path}.${property.name}`);
      addKeys(`${path}.${property.name}`, propertyType, depth + 1);
    }
  }

  function visit(node: ts.Node): void {
    if (ts.isCallExpression(node) && node.expression.getText() === RESULT_CALL) {
      const [name, data] = node.arguments.slice(0, 2).map((argument) => checker.getTypeAtLocation(argument));
      for (const one of name?.isUnion() ? name.types : [name]) {
        if (one?.isStringLiteral() && data !== undefined) addKeys(`seatlog ${one.value}: `, data);
      }
    }
    ts.forEachChild(node, visit);
  }

  const sourceOf = (file: string): ts.SourceFile | undefined => program.getSourceFile(join(repositoryRoot, file));
  for (const file of callers) visit(sourceOf(file) as ts.SourceFile);
  for (const [command, [file, name]] of Object.entries(OUTPUTS)) {
    const declaration = sourceOf(file)?.statements.find((node) => declares(node, name));
    if (declaration === undefined) throw new Error(`${file} does not declare ${name}. Update ${import.meta.filename}`);
    const type = checker.getTypeAtLocation(declaration);
    addKeys(`${command}: `, type.getCallSignatures()[0]?.getReturnType() ?? type);
  }
  return entries;
}

function declares(node: ts.Node, name: string): boolean {
  const isDeclaration =
    ts.isFunctionDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node);
  return isDeclaration && node.name?.text === name;
}
