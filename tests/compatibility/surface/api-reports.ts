/** API reports of the packages that `npm run pack` builds, written by API Extractor. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CompilerState, Extractor, ExtractorConfig, ExtractorLogLevel } from '@microsoft/api-extractor';
import ts from 'typescript';
import { packedLibraries } from '../../packaging/install.ts';

/** `folder` must be in the repository, so that the types of third-party packages are found. */
export async function unpackPackages(folder: string): Promise<void> {
  mkdirSync(join(folder, 'node_modules/@seatlog'), { recursive: true });
  for (const tarball of await packedLibraries(folder)) {
    const name = basename(tarball).replace(/^seatlog-|-[\d.]+\.tgz$/g, '');
    mkdirSync(join(folder, name));
    execFileSync('tar', ['-xzf', tarball, '--strip-components=1', '-C', join(folder, name)]);
    symlinkSync(join(folder, name), join(folder, 'node_modules/@seatlog', name));
  }
}

/** Returns the report of each entry point. They share one compilation, which takes most of the time. */
export function apiReports(entryPoints: readonly (readonly [projectFolder: string, subpath: string])[]): string[] {
  const configs = entryPoints.map((entryPoint) => configOf(...entryPoint));
  const additionalEntryPoints = configs.map(({ mainEntryPointFilePath }) => mainEntryPointFilePath);
  const compilerState = CompilerState.create(configs[0] as ExtractorConfig, { additionalEntryPoints });
  return configs.map((config) => {
    Extractor.invoke(config, {
      compilerState,
      localBuild: true,
      messageCallback: (message) => void (message.handled = true),
    });
    const report = readFileSync(join(config.projectFolder, 'report.api.md'), 'utf8');
    return withoutProtocol(report.replaceAll(/^ *\/\/ \(undocumented\)\n| \(undocumented\)/gm, ''));
  });
}

function configOf(projectFolder: string, subpath: string): ExtractorConfig {
  const packageJsonFullPath = join(projectFolder, 'package.json');
  const { exports } = JSON.parse(readFileSync(packageJsonFullPath, 'utf8')) as {
    readonly exports: Readonly<Record<string, { readonly require: { readonly types: string } }>>;
  };
  const entryPoint = join(projectFolder, exports[subpath]?.require.types ?? subpath);
  const compilerOptions = { module: 'nodenext', lib: ['esnext'], strict: true, skipLibCheck: true, types: ['node'] };
  const silent = { default: { logLevel: ExtractorLogLevel.None } };
  return ExtractorConfig.prepare({
    packageJsonFullPath,
    configObjectFullPath: undefined,
    configObject: {
      projectFolder,
      mainEntryPointFilePath: entryPoint,
      newlineKind: 'lf',
      compiler: { overrideTsconfig: { compilerOptions, files: [entryPoint] } },
      apiReport: {
        enabled: true,
        includeForgottenExports: true,
        reportFileName: 'report',
        reportFolder: projectFolder,
        reportTempFolder: join(projectFolder, 'reports'),
      },
      messages: { compilerMessageReporting: silent, extractorMessageReporting: silent, tsdocMessageReporting: silent },
    },
  });
}

/**
 * The hooks of the test kit refer to the schemas of all requests, which Kafka defines. Keeps only the names of the APIs,
 * and drops the declarations that only the schemas use.
 */
function withoutProtocol(report: string): string {
  const shortened = report
    .replace(/^const apis: \{\n.*?^\};/ms, (apis) => {
      const names = apis.match(/(?<=^ {4}readonly )\w+(?=: Api<)/gm) ?? [];
      return `const apis: {\n${names.map((name) => `    readonly ${name}: unknown;\n`).join('')}};`;
    })
    .replace(/^(type RequestOf<A> = ).*/m, '$1unknown;');
  const blocks = shortened.split(/^(?=\/\/ @public|\/\/ \(No @package|```$)/m);
  const nameOf = (block: string) => /^\/\/ @public.*\n(?:const|type|interface|class) (\w+)/.exec(block)?.[1];
  const kept = new Set(blocks.filter((block) => nameOf(block) === undefined));
  for (const block of kept) {
    const words = new Set(block.match(/\w+/g));
    for (const other of blocks) if (words.has(nameOf(other) ?? '')) kept.add(other);
  }
  return blocks.filter((block) => kept.has(block)).join('');
}

/** Returns an entry for each declaration, member, parameter and alternative, so that an addition changes no entry. */
export function reportEntries(report: string): string[] {
  const code = /```ts\n(.*)```/s.exec(report)?.[1] ?? '';
  const { statements } = ts.createSourceFile('report.d.ts', code, ts.ScriptTarget.Latest, true);
  return statements.flatMap((statement) => {
    if (ts.isImportDeclaration(statement)) return [];
    const prefix = statement.getText().startsWith('export') ? 'export ' : '';
    const declarations = ts.isVariableStatement(statement) ? statement.declarationList.declarations : [statement];
    return declarations.flatMap((declaration) => declarationEntries(prefix, declaration));
  });
}

interface Declaration extends ts.Node {
  readonly name?: ts.Node;
  readonly questionToken?: ts.Node;
  readonly typeParameters?: readonly ts.Node[] | undefined;
  readonly heritageClauses?: readonly ts.HeritageClause[];
  readonly parameters?: readonly ts.ParameterDeclaration[];
  readonly members?: readonly ts.Node[];
  readonly type?: ts.TypeNode;
}

const MAX_TUPLE_LENGTH = 8;

const textOf = (node: ts.Node): string => node.getText().replaceAll(/\s+/g, ' ').replaceAll('"', "'");

function declarationEntries(prefix: string, node: Declaration): string[] {
  const { name, questionToken, typeParameters = [], heritageClauses = [], parameters, members = [], type } = node;
  const path = prefix + (name === undefined ? '' : textOf(name)) + (questionToken === undefined ? '' : '?');
  const required = parameters?.filter((parameter) => !parameter.questionToken && !parameter.dotDotDotToken);
  return [
    ts.isClassDeclaration(node) ? `${path} is a class` : path,
    ...typeParameters.map((parameter, index) => `${path} type parameter ${index}: ${textOf(parameter)}`),
    ...heritageClauses.flatMap(({ types }) => types.map((base) => `${path} extends ${textOf(base)}`)),
    ...(required === undefined ? [] : [`${path} requires ${required.length} arguments`]),
    ...(parameters ?? []).flatMap((parameter, index) => typeEntries(`${path}(${index})`, parameter.type)),
    ...members.flatMap((member) => declarationEntries(`${path}.`, member)),
    ...typeEntries(parameters === undefined ? path : `${path}()`, type),
  ];
}

function typeEntries(path: string, type: ts.TypeNode | undefined): string[] {
  if (type === undefined) return [];
  if (ts.isUnionTypeNode(type) || ts.isIntersectionTypeNode(type)) {
    return type.types.flatMap((part) => typeEntries(path, part));
  }
  if (ts.isParenthesizedTypeNode(type)) return typeEntries(path, type.type);
  if (ts.isTypeOperatorNode(type) && type.operator === ts.SyntaxKind.ReadonlyKeyword)
    return typeEntries(path, type.type);
  // A table, such as that of the error codes, may get more rows.
  if (ts.isTupleTypeNode(type) && type.elements.length > MAX_TUPLE_LENGTH) {
    return type.elements.map((row) => `${path} has ${textOf(row)}`);
  }
  if (ts.isArrayTypeNode(type)) return typeEntries(`${path}[]`, type.elementType);
  if (ts.isTypeLiteralNode(type) || ts.isFunctionTypeNode(type)) return declarationEntries(path, type);
  if (ts.isTypeReferenceNode(type) && type.typeArguments !== undefined) {
    const generic = `${path}: ${textOf(type.typeName)}`;
    return type.typeArguments.flatMap((argument, index) => typeEntries(`${generic}<${index}>`, argument));
  }
  return [`${path}: ${textOf(type)}`];
}
