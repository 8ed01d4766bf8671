import { fileURLToPath } from 'node:url'
import ts from 'typescript'
import { documented, mainOptions, nestedOptions, sharedOptions } from './options-catalogue.ts'

/** The generated page. */
export const optionsPageUrl = new URL('../../docs/reference/options.md', import.meta.url)

const introduction = `# Options

<!-- Generated from the documented types. To update it, run: npx pnpm@12 docs:options -->

Most applications set only the twenty [main options](#main-options). The others follow by package.
A \`?\` marks an optional member, and names that end in \`Ms\` are in milliseconds.`

const conventions = `A factory reports all invalid or unknown options in one \`OptionsError\`, and treats \`undefined\` as omitted.
A bus overrides these defaults of its components: \`retention: true\`, \`unknownContractWaitMs\`,
\`identity: 'message'\`, \`storeEverything: true\`, \`handOverMs\` (10 000, unless you set \`holdLimitMs\`), and the [stop times](../guides/lifecycle.md#stop).

Many factories take these options:`

/** The main options are those of a bus, whereas their doc comments give the defaults of a standalone component. */
const busDefaults: Readonly<Record<string, string>> = {
  retention: 'true in a bus; otherwise false, with a warning',
  maxAttempts: "the group's; otherwise 10, or 30 in about a day while the latest failure is an outage",
  timeoutMs: "the group's `executionBudgetMs`, or 15 minutes",
}

const linkTo = (type: string): string => `[${type}](#${type.toLowerCase()})`
const namesOf = (members: readonly ts.Symbol[]): string => members.map(({ name }) => `\`${name}\``).join(', ')
const listOf = (items: readonly string[]): string[] => (items.length === 0 ? [] : [items.join('\n')])

const entryOf = (name: string): string =>
  fileURLToPath(new URL(`../../packages/${name}/src/index.ts`, import.meta.url))

/** Renders one list per type, since a table does not fit on a phone. No member is described twice. */
export function optionsPage(): string {
  const program = loadPackages()
  const checker = program.getTypeChecker()
  const packages = Object.entries(documented).map(([name, types]) => ({
    name,
    types: Object.entries(types).map(([type, use]) => ({
      type,
      use,
      members: membersOf(program, name, type),
    })),
  }))

  const owners = new Map<ts.Node | undefined, { type: string; rank: number }>()
  for (const { name, types } of packages) {
    for (const { type, members } of types) {
      for (const node of members.map(declarationOf)) {
        const rank = rankOf(node, name, type)
        if (rank > (owners.get(node)?.rank ?? -1)) owners.set(node, { type, rank })
      }
    }
  }

  function pick(type: string, names: readonly string[]): ts.Symbol[] {
    const members = packages.flatMap(({ types }) => types).find((each) => each.type === type)?.members
    return names.map((name) => {
      const member = members?.find((each) => each.name === name)
      if (member === undefined) throw new Error(`expected ${type} to have the option ${name}, found none`)
      return member
    })
  }
  const main = new Set(mainOptions.flatMap(({ type, names }) => pick(type, names).map(declarationOf)))

  /** The label under which a type only names a member. */
  function labelOf(member: ts.Symbol): string | undefined {
    if (main.has(declarationOf(member))) return '[Main options](#main-options)'
    return sharedOptions.includes(member.name) ? '[Shared options](#shared-options)' : undefined
  }

  function sectionOf({
    type,
    use,
    members,
  }: {
    type: string
    use: string
    members: readonly ts.Symbol[]
  }): string[] {
    const ownerOf = (member: ts.Symbol): string => owners.get(declarationOf(member))?.type ?? type
    const links = [...new Set(members.map(ownerOf))].filter((owner) => owner !== type).map(linkTo)
    const own = Map.groupBy(
      members.filter((member) => ownerOf(member) === type),
      labelOf,
    )
    return [
      `### ${type}`,
      `For ${use}.${links.length > 0 ? ` Inherits from ${links.join(' and ')}.` : ''}`,
      ...listOf([
        ...(own.get(undefined) ?? []).map((member) => itemOf(member, checker)),
        ...[...own].flatMap(([label, named]) =>
          label === undefined ? [] : `- ${label}: ${namesOf(named)}.`,
        ),
      ]),
    ]
  }

  const blocks = [
    introduction,
    '## Main options',
    ...mainOptions.flatMap(({ heading, type, names }) => [
      `### ${heading}`,
      ...listOf(pick(type, names).map((member) => itemOf(member, checker, busDefaults[member.name]))),
    ]),
    '## Shared options',
    conventions,
    ...listOf(pick('ProcessorOptions', sharedOptions).map((member) => itemOf(member, checker))),
    ...packages.flatMap(({ name, types }) => [`## @litebus/${name}`, ...types.flatMap(sectionOf)]),
  ]
  return `${blocks.join('\n\n')}\n`
}

/** Leaves the SDKs unresolved: they are slow to parse, and the page shows none of their types. */
function loadPackages(): ts.Program {
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@litebus/source'],
    lib: ['lib.es5.d.ts'],
    types: [],
  }
  const host = ts.createCompilerHost(options)
  host.resolveModuleNameLiterals = (literals, file) =>
    literals.map(({ text }) =>
      /^(?:\.|@litebus\/)/.test(text)
        ? ts.resolveModuleName(text, file, options, host)
        : { resolvedModule: undefined },
    )
  return ts.createProgram(Object.keys(documented).map(entryOf), options, host)
}

/** The members of an exported type. */
function membersOf(program: ts.Program, name: string, type: string): readonly ts.Symbol[] {
  const checker = program.getTypeChecker()
  const source = program.getSourceFile(entryOf(name))
  const module = source && checker.getSymbolAtLocation(source)
  const symbol = module && checker.tryGetMemberInModuleExports(type, module)
  const declared = symbol && checker.getDeclaredTypeOfSymbol(symbol)
  const members = declared?.getProperties() ?? []
  if (members.length === 0)
    throw new Error(`expected @litebus/${name} to export ${type} with members, found none`)
  // `sent` is the library's own record in a handler's context.
  return members.filter((member) => /^[a-z]/i.test(member.name) && member.name !== 'sent')
}

function declarationOf(member: ts.Symbol): ts.Node | undefined {
  return member.declarations?.[0]
}

/** A member is listed under the type that declares it, or else under the first type of the package that does. */
function rankOf(node: ts.Node | undefined, name: string, type: string): number {
  if (node === undefined) return 0
  if (ts.isInterfaceDeclaration(node.parent) && node.parent.name.text === type) return 2
  return node.getSourceFile().fileName.includes(`/packages/${name}/`) ? 1 : 0
}

function itemOf(member: ts.Symbol, checker: ts.TypeChecker, busDefault?: string): string {
  const comment = textOf(member.getDocumentationComment(checker))
  if (comment === '') throw new Error(`expected a doc comment on ${member.name}, found none`)
  const description = member.name.endsWith('Ms') ? comment.replace(/,? in milliseconds(?=[.;])/, '') : comment
  const byDefault =
    busDefault ?? textOf(member.getJsDocTags(checker).find(({ name }) => name === 'defaultValue')?.text)
  const nested = nestedOptions[member.name]
  const type = checker.getNonNullableType(checker.getTypeOfSymbol(member))
  const values = type.isUnion()
    ? type.types.filter((each) => each.isStringLiteral()).map(({ value }) => value)
    : []
  const text = [
    description,
    values.every((value) => description.includes(value))
      ? ''
      : `One of \`${values.toSorted().join('`, `')}\`.`,
    ['', 'none'].includes(byDefault)
      ? ''
      : `Default: ${byDefault.replace(/^none:/, 'none;').replace(/\.$/, '')}.`,
    // A filter's `groups` is a list of names, unlike the option of a bus.
    nested === undefined || (member.name === 'groups' && checker.isArrayType(type))
      ? ''
      : `See ${linkTo(nested)}.`,
  ].filter(Boolean)
  const mark = (member.flags & ts.SymbolFlags.Optional) === 0 ? '' : '?'
  return `- **\`${member.name}${mark}\`** ${text.join(' ')}`
}

function textOf(parts: ts.SymbolDisplayPart[] | undefined): string {
  return ts
    .displayPartsToString(parts)
    .replaceAll(/\{@link ([^}\s]+)\s*\}/g, '`$1`')
    .replaceAll(/\s+/g, ' ')
    .trim()
}
