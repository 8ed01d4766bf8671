import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import type { ReleaseCheckout } from './release-checkout.ts'

/** An entry point of a released package. */
export interface EntryPoint {
  /** What users import, such as `@litebus/core/adapter`. */
  readonly specifier: string
  /** Its source file in the checkout. */
  readonly source: string
  /** The declarations in its API report. */
  readonly declarations: string
}

export function entryPointsOf({ folder }: ReleaseCheckout): readonly EntryPoint[] {
  return readdirSync(join(folder, 'packages')).flatMap((name) => {
    const home = join(folder, 'packages', name)
    const { exports } = JSON.parse(readFileSync(join(home, 'package.json'), 'utf8')) as {
      readonly exports: Readonly<Record<string, string | { readonly '@litebus/source': string }>>
    }
    return Object.entries(exports).flatMap(([subpath, target]) => {
      if (typeof target === 'string') return []
      const path = join(name, subpath)
      const report = readFileSync(join(home, 'etc', `${path.replaceAll('/', '-')}.api.md`), 'utf8')
      return {
        specifier: `@litebus/${path}`,
        source: join(home, target['@litebus/source']),
        declarations: report.slice(report.indexOf('```ts') + '```ts'.length, report.lastIndexOf('```')),
      }
    })
  })
}

/**
 * A program that compiles only if the entry point is still compatible: every name is exported, every value is
 * assignable to its released type, no interface has lost a member, and released options are still accepted.
 */
export function compatibilityProgram(entry: EntryPoint): string {
  return programOf(entry, (statement) => checksOf(statement, entry.specifier))
}

/**
 * A program that compiles only if fakes, decorators and adapters of the release still do: no type or result of a function
 * has gained a required member, and options read back as their released types.
 */
export function implementationProgram(entry: EntryPoint): string {
  return programOf(entry, implementationChecksOf)
}

function programOf(
  { specifier, source, declarations }: EntryPoint,
  checks: (statement: ts.Statement) => readonly string[],
): string {
  const { statements } = ts.createSourceFile('api.d.ts', declarations, ts.ScriptTarget.Latest, true)
  return [
    `import type * as Released from '${source}'`,
    `import * as Now from '${specifier}'`,
    'declare function released<T>(): T',
    'released<keyof typeof Released>() satisfies keyof typeof Now',
    ...new Set(statements.flatMap(checks)),
  ].join('\n')
}

function publicMembersCheck(name: string, typeArguments = ''): string {
  const type = name + typeArguments
  return `new Now.${type}(...released<ConstructorParameters<typeof Released.${type}>>()) satisfies Omit<Released.${type}, never>`
}

/** `WorkflowContext` has a unique symbol as its brand. This is one side's `WorkflowOptions`, given the other side's brand. */
function workflowOptions(side: string, other: string): string {
  const options = `${side}.WorkflowOptions<string, 1, 2>`
  const handle = `${options}['handle']`
  const context = `Omit<Parameters<${handle}>[1], symbol> & Omit<${other}.WorkflowContext<1>, string>`
  return `Omit<${options}, 'handle'> & { handle: (message: string, context: ${context}) => ReturnType<${handle}> }`
}

/** For a function whose third parameter is a `Cipher`, and whose result holds a `DataKey`. */
function decodingCheck(name: string, count: number): string {
  const given = Array.from({ length: count }, (_, index) =>
    index === 2 ? 'Now.cipherOf()' : `released<Parameters<typeof Released.${name}>[${String(index)}]>()`,
  )
  return `Now.${name}(${given.join()}) satisfies Now.DecodedRow | Promise<Now.DecodedRow | undefined>`
}

/** Checks for the values that TypeScript does not find assignable even to an identical copy. */
const specialChecks: Readonly<Record<string, string>> = {
  // A class with private fields is compared by identity.
  SuspectGate: publicMembersCheck('SuspectGate'),
  LiteBusHealthIndicator: publicMembersCheck('LiteBusHealthIndicator'),
  NestedTransactions: publicMembersCheck('NestedTransactions'),
  PriorityTurns: publicMembersCheck('PriorityTurns'),
  RecreatedSources: publicMembersCheck('RecreatedSources'),
  // Its other members are those of `pg.Client`, of which some return `this`.
  TidyClient:
    "new Now.TidyClient(...released<ConstructorParameters<typeof Released.TidyClient>>()) satisfies Pick<Released.TidyClient, 'connect' | 'query' | 'end'>",
  PendingPublish: publicMembersCheck('PendingPublish', '<string>'),
  createPublishCall: '(Now.createPublishCall<any>) satisfies typeof Released.createPublishCall<any>',
  gateSuspects:
    "Now.gateSuspects satisfies <T>(store: Released.SeparateLeaser<T>, gating: Omit<Released.SuspectGating, 'gate'> & { gate: Now.SuspectGate }) => Released.MessageLeaser<T>",
  Cipher: 'released<keyof Released.Cipher>() satisfies keyof Now.Cipher',
  DataKey: 'released<keyof Released.DataKey>() satisfies keyof Now.DataKey',
  cipherOf: 'Now.cipherOf(...released<Parameters<typeof Released.cipherOf>>()) satisfies Now.Cipher',
  encryptedSagas:
    'Now.encryptedSagas(released<Parameters<typeof Released.encryptedSagas>[0]>(), Now.cipherOf()) satisfies ReturnType<typeof Released.encryptedSagas>',
  handlerKeyOf:
    'Now.handlerKeyOf(...released<Parameters<typeof Released.handlerKeyOf>>()) satisfies Now.DataKey | undefined',
  withHandlerKey:
    'Now.withHandlerKey(released<Parameters<typeof Released.withHandlerKey>[0]>(), released<Now.DataKey | undefined>())',
  executionOf:
    "Now.executionOf(...released<Parameters<typeof Released.executionOf>>()) satisfies Omit<Released.Execution, 'key'>",
  startExecution:
    "Now.startExecution(released<Parameters<typeof Released.startExecution>[0]>(), released<Omit<Released.Execution, 'key'>>()) satisfies Omit<Released.Execution, 'key'>",
  decodeAccepted: decodingCheck('decodeAccepted', 4),
  decodeStored: decodingCheck('decodeStored', 3),
  // So is a unique symbol.
  checkWorkflowsKey: 'Now.checkWorkflowsKey satisfies symbol',
  busEncryption: 'Now.busEncryption satisfies symbol',
  leaseKey: 'Now.leaseKey satisfies symbol',
  sendDraftsKey: 'Now.sendDraftsKey satisfies symbol',
  stepHostKey: 'Now.stepHostKey satisfies symbol',
  storedMessageKey: 'Now.storedMessageKey satisfies symbol',
  defineWorkflow: `Now.defineWorkflow(released<${workflowOptions('Released', 'Now')}>()) satisfies ReturnType<typeof Released.defineWorkflow<string, 1, 2>>`,
  // Its second type parameter cannot be inferred.
  resolveOptions:
    "(Now.resolveOptions<{ a?: 1; b?: 2 }, 'b'>) satisfies typeof Released.resolveOptions<{ a?: 1; b?: 2 }, 'b'>",
}

function checksOf(node: ts.Statement, specifier: string): readonly string[] {
  const exists = (name: string): string => `export type { ${name} } from '${specifier}'`
  const assignable = (name: string): string =>
    specialChecks[name] ?? `Now.${name} satisfies typeof Released.${name}`
  if (ts.isExportDeclaration(node) && node.exportClause && ts.isNamedExports(node.exportClause)) {
    return node.exportClause.elements.map(({ name }) => exists(name.text))
  }
  if (!node.getText().startsWith('export ')) return []
  if (ts.isVariableStatement(node))
    return node.declarationList.declarations.map(({ name }) => assignable(name.getText()))
  if ((ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node)) && node.name)
    return [assignable(node.name.text)]
  if (!ts.isInterfaceDeclaration(node) && !ts.isTypeAliasDeclaration(node)) {
    throw new Error(`expected a known kind of declaration in ${specifier}, found: ${node.getText()}`)
  }
  const name = node.name.text
  const type = typeOf(node)
  // Assignability alone would not notice that an optional member is gone.
  const keys = name.endsWith('WorkflowContext') ? `string & keyof Released.${type}` : `keyof Released.${type}`
  const members = `released<${keys}>() satisfies keyof Now.${type}`
  // The check of `defineWorkflow` passes its options.
  if (name === 'WorkflowOptions') return [exists(name), members]
  const accepted = `released<Released.${type}>() satisfies Now.${type}`
  return [exists(name), members, ...(name.endsWith('Options') ? [accepted] : [])]
}

function implementationChecksOf(node: ts.Statement): readonly string[] {
  if (!node.getText().startsWith('export ')) return []
  if (ts.isFunctionDeclaration(node) && node.name) {
    const { text } = node.name
    // Its result takes a `PendingPublish`, which is compared by identity.
    if (text === 'createPublishCall') return []
    return [`released<ReturnType<typeof Released.${text}>>() satisfies ReturnType<typeof Now.${text}>`]
  }
  if (!ts.isInterfaceDeclaration(node) && !ts.isTypeAliasDeclaration(node)) return []
  // It holds a `SuspectGate`, which is compared by identity.
  if (node.name.text === 'SuspectGating') return []
  // Its brand keeps programs from implementing it.
  if (node.name.text.endsWith('WorkflowContext')) return []
  // Its `handle` gets such a context. The released program of a workflow covers that member.
  if (node.name.text === 'WorkflowDefinition')
    return [
      "released<Omit<Released.WorkflowDefinition<string>, 'handle'>>() satisfies Omit<Now.WorkflowDefinition<string>, 'handle'>",
    ]
  if (node.name.text === 'WorkflowOptions')
    return [
      `released<${workflowOptions('Now', 'Released')}>() satisfies Released.WorkflowOptions<string, 1, 2>`,
    ]
  const type = typeOf(node)
  const implemented = `released<Released.${type}>() satisfies Now.${type}`
  const read = `released<Now.${type}>() satisfies Released.${type}`
  return node.name.text.endsWith('Options') ? [read] : [implemented]
}

function typeOf({ name, typeParameters }: ts.InterfaceDeclaration | ts.TypeAliasDeclaration): string {
  return typeParameters ? `${name.text}<${typeParameters.map(() => 'any').join(', ')}>` : name.text
}
