import { globSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { brokenLinks, readPage, root } from '../../../support/readmes/pages.ts'

/** The headings that errors, logs, the CLI and the console name. Released versions go on naming them, so none may be removed. */
const headings = {
  'A producer sent incompatible payloads': 'docs/operations/runbooks.md',
  'A provider is down': 'docs/operations/runbooks.md',
  'Cancel many workflows': 'docs/operations/runbooks.md',
  'Correct a wrong amount': 'docs/operations/runbooks.md',
  'Interrupted splits': 'docs/operations/partitions.md',
  'Redrive a failed workflow': 'docs/operations/workflows.md',
  'Restart a hung child': 'docs/operations/workflows.md',
}

/** The sections that released alerts name. Users keep their copies of the alerts when they update the package. */
const alertSections = [
  'a-destination-takes-nothing',
  'a-step-keeps-failing',
  'dead-letters',
  'dead-letters-at-a-broker',
  'discarded-messages',
  'doctor-finds-problems',
  'intake-stands-still',
  'leases-are-lost',
  'messages-wait-too-long',
  'processors-are-gone',
  'skipped-messages',
  'the-store-does-not-answer',
  'waits-time-out',
  'work-is-stalled',
]

const sources = globSync('packages/*/src/**/*.ts', { cwd: root }).map(readPage).join('\n')

test.each(Object.entries(headings))('the manual has the heading "%s"', (heading, page) => {
  expect(readPage(page)).toContain(`# ${heading}\n`)
})

test('the packages name no other heading of the manual', () => {
  const sentences = sources.match(/[^.\n]*\b[Tt]he manual\b[^.\n]*/g) ?? []
  const named = sentences.flatMap((sentence) => sentence.match(/(?<=["“])[A-Z][\w ]+(?=["”])/g) ?? [])
  expect(named).toContain('A provider is down')
  expect(named.filter((heading) => !(heading in headings))).toEqual([])
})

test('the sections of the alerts, and the pages that sources and the schema name, exist', () => {
  const paths =
    `${sources}${readPage('packages/storage-postgres/schema.sql')}`.match(/\bdocs\/[\w/-]+\.md/g) ?? []
  const sections = alertSections.map((name) => `packages/opentelemetry/prometheus/RUNBOOK.md#${name}`)
  expect(paths).toContain('docs/contributing/leasing.md')
  expect(brokenLinks('README.md', [...paths, ...sections].map((link) => `[](${link})`).join(' '))).toEqual([])
})

test('the README of the SQS transport links to the permissions, as its errors say', () => {
  expect(readPage('packages/transport-sqs/README.md')).toContain('docs/brokers/sqs.md#permissions')
})
