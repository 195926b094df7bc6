// Members and shared code write their advice for the command line. Every error of the page passes here.

/** Each replacement names the control that does the same. */
const controls: readonly (readonly [advice: RegExp, replacement: string])[] = [
  [/`conclave config delete` removes it, and needs .*/, 'only someone who may edit its policy can delete it'],
  [/with `conclave config set`/, 'with “Edit” on the Config page'],
  [/Encrypt it with `conclave config schema --encrypt`/, 'Select “Encrypt the stored values”'],
  [/run `conclave config policy --recipient`/, 'fill in “Recipients”'],
  [/with `conclave config rollback`, or `conclave config set --force`/, 'under “History”'],
  [/with `conclave config secret`/, 'with “Set” or “Replace” below the value on the Config page'],
  [/`conclave jobs stop` withdraws it/, 'you select “Withdraw run”'],
];

export function inPageWords(message: string): string {
  return controls.reduce((text, [advice, replacement]) => text.replace(advice, replacement), message);
}

/** Names a key, without the internal prefix of a policy. */
export function describeKey(name: string): string {
  return name.replace(/^conclave\/policy\//, 'the policy of ');
}
