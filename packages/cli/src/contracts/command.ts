import type { Command } from 'commander'
import { json as toJson, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { catalogOf } from './catalog.ts'
import { checkContracts } from './check.ts'
import { catalogDiagram, catalogTable, findingText } from './format.ts'
import { withIsSubset } from './is-subset.ts'
import { readService, type Service } from './read-service.ts'

interface Options {
  readonly previous?: readonly string[]
  readonly mermaid?: boolean
  readonly strict?: boolean
  readonly json?: boolean
}

/** Adds the command that lists and checks contracts. It reads no settings, and opens no connection. */
export function addContractsCommand(program: Command, terminal: Terminal, onFailedCheck: () => void): void {
  program
    .command('contracts <files...>')
    .description('list the writers and readers in the AsyncAPI files of services, and check that they agree')
    .option('--previous <files...>', 'files of the deployed releases, to check what they may have stored')
    .option('--mermaid', 'print a Mermaid diagram instead of the list')
    .option('--strict', 'also fail for warnings and unchecked contracts')
    .action(async (files: string[], _: unknown, command: Command) => {
      if (!(await contracts(files, command.optsWithGlobals(), terminal))) onFailedCheck()
    })
}

async function contracts(files: readonly string[], options: Options, terminal: Terminal): Promise<boolean> {
  const { mermaid = false, strict = false, json = false } = options
  if (mermaid && json) throw new UsageError('expected --mermaid or --json, found both: choose one')
  const services = await readAll(files)
  const previous = await readAll(options.previous ?? [])
  const orphan = previous.find(({ name }) => !services.some((service) => service.name === name))
  if (orphan !== undefined)
    throw new UsageError(
      `expected a current file of ${orphan.name}, found only a previous one: pass both or neither`,
    )

  const catalog = catalogOf(services)
  const all = await withIsSubset((isSubset) => checkContracts(services, previous, isSubset))
  const of = (severity: string) => all.filter((one) => one.severity === severity)
  const [conflict, warning, unchecked] = [of('conflict'), of('warning'), of('unchecked')]
  // Conflicts come last, where a CI log opens.
  const findings = [...unchecked, ...warning, ...conflict]
  const summary = `Conflicts: ${String(conflict.length)}, warnings: ${String(warning.length)}, unchecked: ${String(unchecked.length)}.`
  const report = [...findings.map(findingText), summary].join('\n\n')
  if (json) terminal.out(toJson({ contracts: catalog, findings }))
  else if (mermaid) {
    terminal.out(catalogDiagram(catalog))
    terminal.err(report)
  } else terminal.out(`${catalogTable(catalog, terminal)}\n\n${report}`)
  return (strict ? findings : conflict).length === 0
}

async function readAll(paths: readonly string[]): Promise<Service[]> {
  const services: Service[] = []
  for (const path of paths.toSorted()) services.push(await readService(path))
  return services
}
