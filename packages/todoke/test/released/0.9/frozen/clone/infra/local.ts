/** True under `npm start`, with any `--stage`. False under `sst dev` and in a deploy. */
export const isLocal: boolean = "isLocal" in $cli;
