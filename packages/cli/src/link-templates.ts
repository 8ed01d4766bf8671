import type { ConsoleOptions, LinkedMessage } from '@litebus/console'
import { UsageError } from './usage-error.ts'

const names = [
  'id',
  'sourceId',
  'correlationId',
  'causationId',
  'contract',
  'group',
  'tenantId',
  'service',
  'fromMs',
  'toMs',
] as const satisfies readonly (keyof LinkedMessage)[]

/** Other braces stay, since the URLs of some tools contain JSON. */
const placeholder = /\{(\w+)\}/gu

/** Turns the values of `--link` into the console's option. A link is left out for a message that lacks one of its values. */
export function linksOf(given: readonly string[]): NonNullable<ConsoleOptions['links']> {
  const templates = given.map(parse)
  return (message) =>
    templates
      .filter(({ used }) => used.every((name) => message[name] !== undefined))
      .map(({ label, template }) => ({
        label,
        url: template.replaceAll(placeholder, (_, name: (typeof names)[number]) =>
          encodeURIComponent(String(message[name]).toWellFormed()),
        ),
      }))
}

function parse(text: string): { label: string; template: string; used: (typeof names)[number][] } {
  const [, label = '', template = ''] = /^([^=]+)=(https?:\/\/.+)$/isu.exec(text) ?? []
  // With a placeholder in the host, the sender of a message would choose the site.
  if (!URL.canParse(template) || /^[^/]+\/\/[^/?#]*\{/u.test(template))
    throw new UsageError(
      "expected --link to be LABEL=URL, with an http or https URL and a fixed host, found something else: write it like 'Logs=https://logs.example.com/?q={id}'",
    )
  const used = [...template.matchAll(placeholder)].map(([found, name]) => {
    const known = names.find((one) => one === name)
    if (known !== undefined) return known
    throw new UsageError(`expected a known placeholder in --link, found ${found}: use ${names.join(', ')}`)
  })
  return { label, template, used }
}
