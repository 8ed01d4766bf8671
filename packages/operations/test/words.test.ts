import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from '@jest/globals'

it.each(['operations', 'redrive'])(
  '%s names no flag of the CLI, since other tools show its sentences too',
  (name) => {
    const source = new URL(`../../${name}/src/`, import.meta.url)
    const withFlags = readdirSync(source, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .filter((file) => /[ '`(]--[a-z]/u.test(readFileSync(new URL(file, source), 'utf8')))
    expect(withFlags).toEqual([])
  },
)
