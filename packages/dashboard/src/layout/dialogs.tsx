import type { JSX } from "@solidjs/web";
import { For, Show } from "solid-js";
import { readToken } from "../api/token.ts";
import { Button } from "../components/button.tsx";
import { Dialog } from "../forms/dialog.tsx";
import { Checkbox, Segments } from "../forms/fields.tsx";
import { choices, settings, updateSettings } from "../settings/settings.ts";
import { shortcuts } from "../state/keyboard.ts";
import { signOut } from "../state/session.ts";
import { t } from "../text/text.ts";

export function SettingsDialog(props: { onClose: () => void }): JSX.Element {
  const words = () => t().frame.settings;
  return (
    <Dialog title={words().title} onClose={props.onClose}>
      <Segments
        label={words().theme}
        value={settings.theme}
        options={choices.theme.map((value) => ({ value, label: words().themes[value] }))}
        onChange={(theme) => updateSettings({ theme })}
      />
      <Segments
        label={words().language}
        value={settings.language}
        // Not translated, so that users find their own language.
        options={[
          { value: "en", label: "English" },
          { value: "ja", label: "日本語" },
        ]}
        onChange={(language) => updateSettings({ language })}
      />
      <Segments
        label={words().zone}
        value={settings.zone}
        options={choices.zone.map((value) => ({ value, label: words().zones[value] }))}
        onChange={(zone) => updateSettings({ zone })}
      />
      <Checkbox
        checked={settings.live}
        hint={words().liveHint}
        onChange={(live) => updateSettings({ live })}
      >
        {words().live}
      </Checkbox>
      <Checkbox
        checked={settings.shortcuts}
        hint={words().shortcutsHint}
        onChange={(enabled) => updateSettings({ shortcuts: enabled })}
      >
        {t().frame.shortcuts.title}
      </Checkbox>
      <Show when={readToken()}>
        <div class="line dialog-actions">
          <Button onPress={signOut}>{t().frame.signOut}</Button>
        </div>
      </Show>
    </Dialog>
  );
}

/** Lists the shortcuts of the current page. */
export function ShortcutHelp(props: { onClose: () => void }): JSX.Element {
  const filterShortcuts = (group: string) =>
    shortcuts().filter((shortcut) => shortcut.group === group);
  return (
    <Dialog title={t().frame.shortcuts.title} onClose={props.onClose}>
      <div class="keys">
        <For each={["everywhere", "list", "go"] as const}>
          {(group) => (
            <Show when={filterShortcuts(group).length > 0}>
              <section>
                <h3>{t().frame.shortcuts[group]}</h3>
                <dl>
                  <For each={filterShortcuts(group)}>
                    {({ keys, label }) => (
                      <div>
                        <dt>{label()}</dt>
                        <dd>
                          <For each={keys.split(" ")}>{(key) => <kbd>{key}</kbd>}</For>
                        </dd>
                      </div>
                    )}
                  </For>
                  <Show when={group === "everywhere"}>
                    <div>
                      <dt>{t().frame.shortcuts.submit}</dt>
                      <dd>
                        <kbd>Ctrl/⌘+Enter</kbd>
                      </dd>
                    </div>
                  </Show>
                </dl>
              </section>
            </Show>
          )}
        </For>
      </div>
    </Dialog>
  );
}
