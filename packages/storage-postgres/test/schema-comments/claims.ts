/** The comments of the table of action ids. */
export const claimComments: Record<string, [table: string, columns: Record<string, string>]> = {
  action_claim: [
    "Binds the id of an operator's action to its fields, and lets the calls with that id take turns",
    {
      id: 'The id of the action',
      at: 'Time of the last change, from which the row expires',
      claim: 'A digest of the fields, the call that has the turn, and the end of that turn',
    },
  ],
}
