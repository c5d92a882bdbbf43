import {defineCase} from 'etcdsim';

export default defineCase(
  '#11418: a user that an older etcdctl has created cannot log in',
  {members: 1, brokenIn: '3.4.0-3.4.3', brokenAs: 'authentication failed'},
  async ({client}) => {
    await client.userAdd({name: 'root', password: 'pw', options: null}); // as clients before 3.4 send it
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    await client.authenticate({name: 'root', password: 'pw'});
  },
);
