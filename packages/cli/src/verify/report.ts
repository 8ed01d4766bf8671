import { silentLogger, type Logger } from '@litebus/core'
import type { TopologyResource } from '@litebus/core/adapter'
import { masked, withoutSecrets } from '../said.ts'
import { json, plain, type Terminal } from '../terminal.ts'

/** The outcome of one check. */
export interface Result {
  readonly name: string
  readonly status: 'passed' | 'failed' | 'skipped'
  readonly detail: string
  readonly durationMs: number
}

type Named = Pick<TopologyResource, 'kind' | 'name'>

const maxWarnings = 50

/** Prints results as they come, or at the end as one JSON document. Everything else goes to standard error. */
export class Report {
  readonly #terminal: Terminal
  readonly #isJson: boolean
  readonly #secrets: readonly string[]
  readonly #checks: Result[] = []
  readonly #warnings = new Set<string>()
  #isMuted = false
  #plan: { readonly system: string; readonly resources: readonly Named[] } | undefined

  constructor(terminal: Terminal, isJson: boolean, secrets: readonly string[]) {
    this.#terminal = terminal
    this.#isJson = isJson
    this.#secrets = secrets
  }

  /** Prints each different warning once. */
  get logger(): Logger {
    const warn: Logger['warn'] = (message, fields = {}) => {
      const text = this.textOf(`${message} ${json(fields)}`)
      if (this.#isMuted || this.#warnings.has(text) || this.#warnings.size === maxWarnings) return
      this.#warnings.add(text)
      this.progress(`Warning: ${text}`)
    }
    return { ...silentLogger, warn, error: warn }
  }

  /** The text of an error, without secrets, and without the advice to create objects in advance: their names are random. */
  textOf(error: unknown): string {
    const text = String((error as Partial<Error> | undefined)?.message ?? error)
    const advice = /(?:, or|;) create the \w+ that bus\.topology\(\) lists.*/u
    return plain(masked(withoutSecrets(text, this.#secrets))).replace(advice, '')
  }

  /** Drops later warnings: those of a stop are about test messages that no longer matter. */
  mute(): void {
    this.#isMuted = true
  }

  progress(text: string): void {
    this.#terminal.err(text)
  }

  announce(system: string, resources: readonly Named[]): void {
    this.#plan = { system, resources: resources.map(({ kind, name }) => ({ kind, name })) }
    this.#print(`The test creates these objects on ${system}, and removes them afterwards:`)
    for (const { kind, name } of resources) this.#print(`  ${kind} ${name}`)
  }

  add(result: Result): void {
    const { status, name, detail } = result
    this.#checks.push(result)
    this.#print(`${status.padEnd(7)}  ${name.padEnd(12)}  ${detail}`)
  }

  /** Returns whether all checks have passed. */
  finish(errors: ReadonlyMap<Named, unknown> = new Map()): boolean {
    const left = [...errors].map(([{ kind, name }, error]) => ({ kind, name, reason: this.textOf(error) }))
    for (const { kind, name, reason } of left) this.#print(`  ${kind} ${name}: ${reason}`)
    const ok = this.#checks.every(({ status }) => status === 'passed')
    if (this.#isJson)
      this.#terminal.out(
        json({ ok, ...this.#plan, checks: this.#checks, warnings: [...this.#warnings], left }),
      )
    return ok
  }

  #print(line: string): void {
    this.#terminal[this.#isJson ? 'err' : 'out'](plain(line))
  }
}
