/**
 * Finds the built-ins and DOM APIs that an oldest browser lacks. TypeScript says which interface declares a name, and
 * MDN's data says since when each browser has it. Members of untyped values and the options of a call are not checked.
 */
import { createRequire } from 'node:module';
import path from 'node:path';
import type { CompatData, CompatStatement, SimpleSupportStatement } from '@mdn/browser-compat-data';
import ts from 'typescript';
import { OLDEST_BROWSERS } from './oldest-browsers.ts';

export interface MissingFeature {
  readonly file: string;
  readonly line: number;
  /** Such as `Set.difference`. */
  readonly name: string;
  /** Such as `firefox 121`. */
  readonly browsers: readonly string[];
}

const { api, javascript } = createRequire(import.meta.url)('@mdn/browser-compat-data') as CompatData;
const builtIns = javascript['builtins'];
const globals = { ...api['Window'], ...api, ...builtIns?.['Intl'], ...builtIns };

export function findMissingFeatures(files: readonly string[]): readonly MissingFeature[] {
  const program = createProgram(files);
  const checker = program.getTypeChecker();
  const isBuiltIn = (symbol: ts.Symbol | undefined): symbol is ts.Symbol =>
    symbol?.declarations?.some((each) => program.isSourceFileDefaultLibrary(each.getSourceFile())) === true;

  /** Returns the names under which MDN may list a member of `owner`, from the most specific. */
  const namesOfMember = (owner: ts.Node, member: string): readonly string[] => {
    const type = checker.getApparentType(checker.getTypeAtLocation(owner).getNonNullableType());
    const symbol = type.getProperty(member);
    if (!isBuiltIn(symbol)) return [];
    if (symbol.flags & (ts.SymbolFlags.Variable | ts.SymbolFlags.Function) && member in globals) return [member];
    const owners = [...ancestryOf(type), ...(symbol.declarations ?? []).map(declarerOf)];
    return owners.map((name) => `${nameAtMdn(name)}.${member}`);
  };
  const namesAt = (node: ts.Node): readonly string[] => {
    if (ts.isPropertyAccessExpression(node)) return namesOfMember(node.expression, node.name.text);
    if (ts.isForOfStatement(node) && node.awaitModifier !== undefined)
      return ancestryOf(checker.getTypeAtLocation(node.expression)).map((name) => `${name}.@@asyncIterator`);
    if (ts.isBindingElement(node)) return namesOfMember(node.parent, (node.propertyName ?? node.name).getText());
    if (
      !ts.isIdentifier(node) ||
      !(node.text in globals) ||
      ts.getNameOfDeclaration(node.parent as ts.Expression) === node
    )
      return [];
    return isBuiltIn(checker.getSymbolAtLocation(node)) ? [node.text] : [];
  };

  const missing: MissingFeature[] = [];
  for (const file of files) {
    const source = program.getSourceFile(file);
    if (source === undefined) throw new Error(`TypeScript cannot read ${file}`);
    const visit = (node: ts.Node): void => {
      if (ts.isPartOfTypeNode(node)) return;
      const name = namesAt(node).find((each) => supportOf(each) !== undefined) ?? '';
      const browsers = browsersWithout(supportOf(name));
      if (browsers.length > 0)
        missing.push({ file, line: source.getLineAndCharacterOfPosition(node.end).line + 1, name, browsers });
      node.forEachChild(visit);
    };
    visit(source);
  }
  return missing;
}

function createProgram(files: readonly string[]): ts.Program {
  const folder = path.dirname(import.meta.dirname);
  const { config } = ts.readConfigFile(path.join(folder, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, folder);
  return ts.createProgram(files, { ...options, allowJs: true, types: [] });
}

/** MDN lists the members of a mixin, such as `ARIAMixin`, under each interface that includes it. */
function ancestryOf(type: ts.Type): readonly string[] {
  const { target = type } = type as Partial<ts.TypeReference>;
  const parents = type.isUnionOrIntersection() ? type.types : (target.getBaseTypes() ?? []);
  return [type.getSymbol()?.name ?? '', ...parents.flatMap(ancestryOf)];
}

/** Returns the interface or namespace that declares a member. Static members of the DOM belong to a variable. */
function declarerOf({ parent }: ts.Declaration): string {
  const declarer = ts.findAncestor(
    parent,
    (node) => ts.isInterfaceDeclaration(node) || ts.isModuleDeclaration(node) || ts.isVariableDeclaration(node),
  );
  return declarer?.name.getText() ?? '';
}

/** TypeScript has several interfaces for a built-in, such as `Set`, `ReadonlySet` and `SetConstructor`. */
const nameAtMdn = (name: string): string => name.replace(/^Readonly|Constructor$|(?<=Iterator)Object$/, '');

function supportOf(name: string): CompatStatement | undefined {
  const [owner = '', member] = name.split('.');
  const feature = globals[owner];
  return (member === undefined ? feature : (feature?.[member] ?? feature?.[`${member}_static`]))?.__compat;
}

function browsersWithout(feature: CompatStatement | undefined): readonly string[] {
  if (feature === undefined) return [];
  return Object.entries(OLDEST_BROWSERS).flatMap(([browser, version]) => {
    const ranges = [feature.support[browser as keyof typeof OLDEST_BROWSERS] ?? []].flat();
    return ranges.some((range) => includes(range, version)) ? [] : [`${browser} ${version}`];
  });
}

function includes(range: SimpleSupportStatement, version: number): boolean {
  if ((range.flags ?? range.prefix ?? range.alternative_name) !== undefined) return false;
  // A feature that was never released has `false` or `preview`, which both become NaN.
  const numberOf = (text: string | false) => Number.parseFloat(String(text).replace('≤', ''));
  return numberOf(range.version_added) <= version && !(numberOf(range.version_removed ?? false) <= version);
}
