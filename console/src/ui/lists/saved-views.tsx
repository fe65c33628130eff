/** Saved views: named list URLs, stored in this browser. */
import { Button, Menu, TextInput } from '@mantine/core';
import { useRef, useState } from 'react';
import { Link, useLocation } from 'react-router';
import { setPreference, usePreferences } from '../../theme/preferences';
import { ConfirmDialog } from '../forms/confirm-dialog';
import { IconBookmark } from '../icons';

export function SavedViews() {
  const { views } = usePreferences();
  const { pathname, search } = useLocation();
  const address = pathname + search;
  const here = views.filter((view) => view.address.split('?')[0] === pathname);
  const shown = here.find((view) => view.address === address);
  const [isSaving, setSaving] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  return (
    <>
      <Menu position="bottom-end" width={240} shadow="md" onClose={() => button.current?.focus()}>
        <Menu.Target>
          <Button ref={button} variant="default" leftSection={<IconBookmark size={16} aria-hidden />}>
            {shown?.name ?? 'Views'}
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          {here.map((view) => (
            <Menu.Item key={view.name} component={Link} to={view.address}>
              {view.name}
            </Menu.Item>
          ))}
          {here.length > 0 && <Menu.Divider />}
          {shown === undefined ? (
            <Menu.Item disabled={search === ''} onClick={() => setSaving(true)}>
              {search === '' ? 'Filter the list to save a view' : 'Save this view…'}
            </Menu.Item>
          ) : (
            <Menu.Item onClick={() => setPreference({ views: views.filter((view) => view !== shown) })}>
              Delete view {shown.name}
            </Menu.Item>
          )}
        </Menu.Dropdown>
      </Menu>
      {isSaving && (
        <ConfirmDialog
          title="Save this view"
          label="Save"
          initial={{ name: '' }}
          act={async ({ values: { name } }) => {
            const others = views.filter((view) => !(here.includes(view) && view.name === name.trim()));
            setPreference({ views: [...others, { name: name.trim(), address }] });
          }}
          close={() => setSaving(false)}
        >
          {({ field }) => (
            <TextInput
              data-autofocus
              label="Name"
              description="Saved in this browser only. To share the view, copy the page URL."
              maxLength={40}
              pattern=".*\S.*"
              required
              {...field('name')}
            />
          )}
        </ConfirmDialog>
      )}
    </>
  );
}
