-- The shop on PostgreSQL. Free space in each page lets updates skip the index.
create table stock (item int primary key, quantity int not null check (quantity >= 0)) with (fillfactor = 70);
create table totals (customer int primary key, total numeric not null) with (fillfactor = 70);
create table drafts (customer int primary key, body jsonb not null) with (fillfactor = 70);

-- The unique id takes the place of an idempotency key.
create table orders (id uuid primary key, customer int not null, body jsonb not null);
create index on orders (customer);

-- Returns the customer's new total. The items must ascend, so that calls cannot deadlock.
create function place(order_id uuid, buyer int, content jsonb, amount numeric, items int[], quantities int[])
returns numeric language plpgsql as $$
declare
  new_total numeric;
begin
  update totals set total = total + amount where customer = buyer returning total into new_total;
  insert into orders values (order_id, buyer, content);
  -- The stock comes last, so that a bestseller is locked for the shortest time.
  for i in 1 .. cardinality(items) loop
    update stock set quantity = quantity - quantities[i] where item = items[i];
  end loop;
  return new_total;
end
$$;
