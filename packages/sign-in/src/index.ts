export { type Attempt, beginSignIn, finishSignIn, type Login, type Provider, refreshLogin } from './code-flow.ts';
