/* Writes the reference page of the instruments: node --conditions=@litebus/source scripts/manual/write-instruments.ts */
import { writeFile } from 'node:fs/promises'
import { instrumentsPage, instrumentsPageUrl } from './instruments-page.ts'

await writeFile(instrumentsPageUrl, await instrumentsPage())
