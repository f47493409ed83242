/**
 * Derives the keys of JSON output from its types. Running the commands would take minutes, and would not show the keys
 * that only a failure has.
 */
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import ts from 'typescript';
import { searchSources } from './programs.ts';

/** The type that a command prints, or the function whose result it prints. Found by name, wherever it is declared. */
const OUTPUTS = {
  'audit --json': 'auditOutput',
  'bench broker': 'BrokerReport',
  'bench codec': 'codecOutput',
  'bench database': 'DatabaseReport',
  'bench footprint': 'FootprintReport',
  'bench log': 'logOutput',
  'bench route': 'RouteReport',
  'bench sdk': 'SdkReport',
  'bench generator': 'GeneratorReport',
  'demo --smoke': 'smokeOutput',
  'seatlog consume --json': 'recordDocument',
  'seatlog events apply --json': 'EventsApplyOutput',
  'seatlog events cancel --json': 'EventsCancelOutput',
  'seatlog events list --json': 'EventsListOutput',
  'seatlog events show --json': 'EventsShowOutput',
  'seatlog lab drill': 'drillOutput',
  'seatlog lab replay findings': 'expectEqual',
  'seatlog lab replay lost-acks1': 'LostAcks1',
  'seatlog lab replay min-isr': 'MinIsr',
  'seatlog lab replay parked-fetch': 'ParkedFetch',
  'seatlog lab replay stopped-follower': 'StoppedFollower',
  'seatlog lab replay too-slow': 'TooSlow',
  'seatlog lab run --dry-run --json': 'Plan',
  'seatlog lab run --json': 'LabEvent',
  'seatlog lab spike': 'spikeOutput',
  'seatlog load --target': 'loadOutput',
  'seatlog load compare': 'LoadComparison',
};

/** All other commands print their results with `context.result(name, data, …)`. */
const RESULT_CALL = 'context.result';
const MAX_DEPTH = 8;

export function jsonKeys(): string[] {
  const commands = new Map(Object.entries(OUTPUTS).map(([command, name]) => [name, command]));
  const declaration = `^(export )?((interface|type) (${[...commands.keys()].join('|')}) |function (${[...commands.keys()].join('|')})\\()`;
  const files = searchSources(`${declaration}|${RESULT_CALL}\\(`).map((file) => join(repositoryRoot, file));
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
    } else if (ts.isFunctionDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)) {
      const command = commands.get(node.name?.text ?? '');
      if (command !== undefined) {
        const type = checker.getTypeAtLocation(node);
        addKeys(`${command}: `, type.getCallSignatures()[0]?.getReturnType() ?? type);
      }
    }
    ts.forEachChild(node, visit);
  }

  for (const file of files) visit(program.getSourceFile(file) as ts.SourceFile);
  return entries;
}
