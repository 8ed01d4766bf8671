import type { Command } from 'commander'
import { json as toJson, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { catalogOf } from './catalog.ts'
import { checkContracts, withRepeats, type ContractFinding } from './check.ts'
import { catalogDiagram, catalogTable, gateReportOf, reportOf } from './format.ts'
import { judgeContracts, readAccepted } from './gate.ts'
import { withIsSubset } from './is-subset.ts'
import { readService, type Service } from './read-service.ts'
import { subjectOf } from './routes.ts'

interface Options {
  readonly previous?: readonly string[]
  readonly mermaid?: boolean
  readonly strict?: boolean
  readonly ci?: boolean
  readonly accepted?: string
  readonly json?: boolean
}

/** Adds the command that lists and checks contracts. It reads no settings, and opens no connection. */
export function addContractsCommand(program: Command, terminal: Terminal, onFailedCheck: () => void): void {
  program
    .command('contracts <files...>')
    .description('list the writers and readers in the AsyncAPI files of services, and check that they agree')
    .option('--previous <files...>', 'files of the deployed releases, to check what they may have stored')
    .option('--ci', 'fail for conflicts, and for all other findings that the previous files lack')
    .option('--accepted <file>', 'with --ci: the reviewed findings that may pass')
    .option('--mermaid', 'print a Mermaid diagram instead of the list')
    .option('--strict', 'also fail for warnings and unchecked contracts')
    .action(async (files: string[], _: unknown, command: Command) => {
      if (!(await contracts(files, command.optsWithGlobals(), terminal))) onFailedCheck()
    })
}

async function contracts(files: readonly string[], options: Options, terminal: Terminal): Promise<boolean> {
  const { mermaid = false, strict = false, ci = false, json = false } = options
  if (mermaid && json) throw new UsageError('expected --mermaid or --json, found both: choose one')
  if (ci && strict) throw new UsageError('expected --ci or --strict, found both: choose one')
  if (!ci && options.accepted !== undefined)
    throw new UsageError('expected --ci with --accepted, found none: add it')
  const services = await readAll(files)
  const previous = await readAll(options.previous ?? [])
  const { report, hasPassed, findings, ...more } = await (ci ? gate : check)(services, previous, options)
  const catalog = catalogOf(services)
  if (json)
    terminal.out(
      toJson({
        contracts: catalog,
        findings: findings.map((one) => ({ ...one, evidence: undefined })),
        ...more,
      }),
    )
  else if (mermaid) {
    terminal.out(catalogDiagram(catalog))
    terminal.err(report)
  } else terminal.out(ci ? report : `${catalogTable(catalog, terminal)}\n\n${report}`)
  return hasPassed
}

async function check(
  services: readonly Service[],
  previous: readonly Service[],
  { strict = false }: Options,
) {
  const orphan = previous.find(({ name }) => !services.some((service) => service.name === name))
  if (orphan !== undefined)
    throw new UsageError(
      `expected a current file of ${orphan.name}, found only a previous one: pass both or neither`,
    )
  const all = await withIsSubset((isSubset) => checkContracts(services, previous, isSubset))
  const findings = bySeverity(withRepeats(all).map(([first]) => first))
  return {
    findings,
    report: reportOf(findings),
    hasPassed: !findings.some(({ severity }) => strict || severity === 'conflict'),
  }
}

async function gate(services: readonly Service[], previous: readonly Service[], options: Options) {
  const accepted = options.accepted === undefined ? new Set<string>() : await readAccepted(options.accepted)
  const findings = bySeverity(
    await withIsSubset((isSubset) => judgeContracts(services, previous, accepted, isSubset)),
  )
  const used = new Set(findings.flatMap(({ id, status }) => (status === 'accepted' ? id : [])))
  const unusedEntries = [...accepted].filter((id) => !used.has(id))
  const blind = services.flatMap(({ parties }) =>
    parties.filter(({ schema }) => schema === undefined).map(subjectOf),
  )
  const report = gateReportOf(findings, unusedEntries, [...new Set(blind)])
  return { findings, unusedEntries, report, hasPassed: findings.every(({ status }) => status !== 'failed') }
}

/** Conflicts come last, where a CI log opens. */
function bySeverity<T extends ContractFinding>(findings: readonly T[]): T[] {
  return ['unchecked', 'warning', 'conflict'].flatMap((severity) =>
    findings.filter((one) => one.severity === severity),
  )
}

async function readAll(paths: readonly string[]): Promise<Service[]> {
  const services: Service[] = []
  for (const path of paths.toSorted()) services.push(await readService(path))
  return services
}
