/** Fields that were added to a result after a release whose examples print that result whole. */
const addedFields = ['outcomeLost: 0', 'unfinished: 0']

/** The lines that a program printed, without the added fields and the commas between fields. */
export function comparableOutput(printed: string): readonly string[] {
  return printed
    .split('\n')
    .map((line) => line.replace(/,$/, ''))
    .filter((line) => !addedFields.includes(line.trim()))
}
