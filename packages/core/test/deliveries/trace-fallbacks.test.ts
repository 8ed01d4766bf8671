import { expect, it } from '@jest/globals'
import { readTrace } from '../../src/transport-kit/wire/trace-header.ts'

const ids = '00-5759e988bd862e3fe1be46a994272793-53995c3f42cd8ad8'
const other = `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01`
const [root, parent] = ['Root=1-5759e988-bd862e3fe1be46a994272793', 'Parent=53995c3f42cd8ad8']

it.each<[Record<string, string>, string | undefined]>([
  [{ 'Diagnostic-Id': `${ids}-01` }, `${ids}-01`],
  [{ 'Diagnostic-Id': '|hierarchical.1.' }, undefined],
  [{ 'Diagnostic-Id': `${ids}-01`, traceparent: other }, other],
  [{ AWSTraceHeader: `${root};${parent};Sampled=1` }, `${ids}-01`],
  [{ AWSTraceHeader: `Sampled=0; Lineage=a87bd80c:1; ${parent}; ${root}` }, `${ids}-00`],
  [{ AWSTraceHeader: `${root};Sampled=1` }, undefined],
  [{ AWSTraceHeader: `${root};${parent};Sampled=?` }, undefined],
  [{ AWSTraceHeader: `${root};${parent};Sampled=1`, traceparent: other }, other],
])('reads the trace context of %j as %s', (headers, traceparent) => {
  expect(readTrace(headers)?.traceparent).toBe(traceparent)
})
