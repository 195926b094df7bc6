-- Signed fences in PostgreSQL: the database verifies each proof itself, without contacting the cluster.
-- Run this as a superuser. On Debian it needs postgresql-plpython3-VERSION, python3-jwt and python3-cryptography.
CREATE EXTENSION IF NOT EXISTS plpython3u;
CREATE SCHEMA conclave;
GRANT USAGE ON SCHEMA conclave TO PUBLIC;

-- Applications must have no privileges on these two tables. `keys` is the response of GET /v1/fence-keys.
CREATE TABLE conclave.trust (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  issuer text NOT NULL,
  audience text NOT NULL,
  keys jsonb NOT NULL
);
CREATE TABLE conclave.fences (lock text PRIMARY KEY, fence bigint NOT NULL);

-- Returns the fence of a proof, or raises 42501 unless the proof is valid for this lock.
CREATE FUNCTION conclave.verify(proof text, lock text) RETURNS bigint LANGUAGE plpython3u AS $$
import jwt

trust = plpy.execute('SELECT issuer, audience, keys FROM conclave.trust')[0]
try:
    key = jwt.PyJWKSet.from_json(trust['keys'])[jwt.get_unverified_header(proof)['kid']].key
    # Checking `iat` would reject fresh proofs whenever this machine's clock is slightly behind.
    claims = jwt.decode(
        proof, key, ['ES256'], issuer=trust['issuer'], audience=trust['audience'], options={'verify_iat': False})
except (jwt.PyJWTError, KeyError) as error:
    plpy.error(f'missing or invalid proof for {lock}: {error}', sqlstate='42501')
# All locks draw their fences from one counter, so a client could get a higher one from a lock of its own.
if claims['lock'] != lock:
    plpy.error(f"the proof is for {claims['lock']}, not {lock}", sqlstate='42501')
if claims['mode'] != 'exclusive':
    plpy.error(f'{lock} is not held exclusively', sqlstate='42501')
return claims['fence']
$$;

-- Records the proof's fence and locks it until the transaction ends, or raises ZF001 if it is stale.
CREATE FUNCTION conclave.claim(lock_name text, proof text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO conclave.fences VALUES (lock_name, conclave.verify(proof, lock_name))
  ON CONFLICT (lock) DO UPDATE SET fence = excluded.fence WHERE fences.fence <= excluded.fence;
  IF NOT FOUND THEN
    RAISE 'the fence for % is stale', lock_name USING ERRCODE = 'ZF001';
  END IF;
  PERFORM set_config('conclave.proof_' || md5(lock_name), proof, true);
END $$;

-- A statement trigger whose argument names the lock. It verifies the proof again, because anyone can change a setting.
CREATE FUNCTION conclave.require_lock() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM conclave.claim(TG_ARGV[0], current_setting('conclave.proof_' || md5(TG_ARGV[0]), true));
  RETURN NULL;
END $$;
